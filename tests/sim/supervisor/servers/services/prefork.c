/* A master that replaces its worker, as nginx and gunicorn do. The worker has a memory fault each
 * second. */
#include <stdio.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

int main(void)
{
  volatile int *read_only = mmap(NULL, sizeof(int), PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  for (;;) {
    if (fork() == 0) {
      sleep(1);
      *read_only = 1;
      return 0;
    }
    int status = 0;
    (void)wait(&status);
    (void)fprintf(stderr, "the worker ended by signal %d\n", WTERMSIG(status));
  }
}
