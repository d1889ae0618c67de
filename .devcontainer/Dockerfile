# docker build -t hearsay -f .devcontainer/Dockerfile .
# docker run --rm -it hearsay ./sim test challenges/echo_1.lua
# Native programs in virtual time need: docker run --security-opt seccomp=unconfined ..
FROM debian:12-slim
RUN apt-get update && \
  apt-get install -y --no-install-recommends binutils ca-certificates git libc6-dev make
COPY --from=mambaorg/micromamba /bin/micromamba /usr/local/bin/
COPY scripts/toolchain /tmp/
RUN /tmp/toolchain /usr/local
WORKDIR /hearsay
COPY . .
RUN make clean && scripts/deps build && make
CMD ["bash"]
