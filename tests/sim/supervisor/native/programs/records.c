/* Keeps records in a file, for disks_spec.lua. records.lua does the same as a script. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char record[] = "a record of thirty-two letters.\n";

enum { BYTES = sizeof record - 1, MORE_THAN_A_BLOCK = 200 };

static int file, count;

/* Zeros are a torn tail. Anything else is damage. The cache may have pages of a failed sync. */
static void recover(void)
{
  char bytes[BYTES];
  file = open("records", O_RDWR | O_CREAT | O_APPEND, 0600);
  (void)posix_fadvise(file, 0, 0, POSIX_FADV_DONTNEED);
  for (ssize_t n; (n = read(file, bytes, BYTES)) > 0 && bytes[0] != 0; count++)
    if (n != BYTES || memcmp(bytes, record, BYTES) != 0)
      exit(1);
  if (ftruncate(file, (off_t)count * BYTES) != 0 || fsync(file) != 0)
    exit(1);
}

static const char *put(int records)
{
  while (records > 0 && write(file, record, BYTES) == BYTES)
    records--;
  if (records == 0 && fsync(file) == 0)
    return "ok";
  return errno == ENOSPC ? "ENOSPC" : errno == EIO ? "EIO" : "other";
}

static const char *perform(const char *type)
{
  static char number[16];
  if (strcmp(type, "put") == 0)
    return put(1);
  if (strcmp(type, "fill") == 0)
    return put(MORE_THAN_A_BLOCK);
  if (strcmp(type, "insist") == 0 && strcmp(put(MORE_THAN_A_BLOCK), "ok") != 0)
    abort();
  if (strcmp(type, "crash") == 0)
    exit(1);
  if (strcmp(type, "rewrite") == 0) {
    const int next = open("next", O_RDWR | O_CREAT | O_APPEND | O_TRUNC, 0600);
    for (off_t left = lseek(file, 0, SEEK_END); left > 0; left -= BYTES)
      if (write(next, record, BYTES) != BYTES)
        exit(1);
    if (fsync(next) != 0 || rename("next", "records") != 0 || fsync(next) != 0)
      exit(1);
    file = next;
  }
  (void)snprintf(number, sizeof number, "%d", count);
  return strcmp(type, "recovered") == 0 ? number : "ok";
}

int main(void)
{
  char line[1000], src[32], type[32];
  recover();
  while (fgets(line, sizeof line, stdin) != NULL) {
    if (sscanf(strstr(line, "\"src\":"), "\"src\":\"%31[^\"]", src) != 1 ||
        sscanf(strstr(line, "\"type\":"), "\"type\":\"%31[^\"]", type) != 1)
      return 2;
    printf("{\"src\":\"n0\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"result\":\"%s\","
           "\"in_reply_to\":%ld}}\n",
           src, type, perform(type), strtol(strstr(line, "\"msg_id\":") + 9, NULL, 10));
    (void)fflush(stdout);
  }
  return 0;
}
