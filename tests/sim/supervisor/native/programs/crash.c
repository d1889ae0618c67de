/* A node with two threads that crashes at its second echo, for dump_spec.lua. */
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int echoes;

static void *doze(void *unused)
{
  for (;;)
    (void)sleep(100);
  return unused;
}

static void store(int *place, int value)
{
  // cppcheck-suppress [nullPointer, ctunullpointer]
  *place = value; // NOLINT(clang-analyzer-core.NullDereference): that is the crash
}

int main(void)
{
  char line[1000];
  pthread_t thread;
  (void)pthread_create(&thread, NULL, doze, NULL);
  while (fgets(line, sizeof line, stdin) != NULL) {
    const int is_init = strstr(line, "\"init\"") != NULL;
    store(echoes == 1 ? NULL : &echoes, echoes + !is_init);
    (void)printf("{\"src\":\"n0\",\"dest\":\"c%ld\",\"body\":{\"type\":\"%s_ok\",\"echo\":\"hi\","
                 "\"in_reply_to\":%ld}}\n",
                 strtol(strstr(line, "\"src\":\"c") + 8, NULL, 10), is_init ? "init" : "echo",
                 strtol(strstr(line, "\"msg_id\":") + 9, NULL, 10));
    (void)fflush(stdout);
  }
  return 0;
}
