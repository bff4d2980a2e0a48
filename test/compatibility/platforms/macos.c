// Imitates some behaviours of macOS in each process that has it in LD_PRELOAD. platforms.md lists them.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

// Tests clear NODE_OPTIONS for their children, so macos.cjs is added here, and removes itself from it again.
// A test of NODE_OPTIONS itself sets KEEPS_NODE_OPTIONS: the added option would override those of an --env-file.
__attribute__((constructor)) static void preload(void) {
  char *options, *before = getenv("NODE_OPTIONS");
  if (strcmp(program_invocation_short_name, "node") != 0 || getenv("KEEPS_NODE_OPTIONS")) return;
  if (asprintf(&options, "--require \"%s\"%s%s", PRELOAD, before ? " " : "", before ? before : "") > 0)
    setenv("NODE_OPTIONS", options, 1);
}

// Whether a socket listens at this port and address, which is given as in the table. Zeros stand for any wildcard.
static int is_listening(const char *table, const char *address, int port) {
  char line[256], found[33];
  unsigned found_port, state;
  int is_found = 0;
  FILE *file = fopen(table, "re");
  while (file && !is_found && fgets(line, sizeof line, file))
    if (sscanf(line, "%*d: %32[0-9A-F]:%X %*s %X", found, &found_port, &state) == 3 && state == 10 && found_port == port)
      is_found = strcmp(found, address) == 0 || (!found[strspn(found, "0")] && !address[strspn(address, "0")]);
  if (file) fclose(file);
  return is_found;
}

// With SO_REUSEADDR, which Node sets, BSD refuses only the very same address. SO_REUSEPORT makes Linux refuse none.
int bind(int fd, const struct sockaddr *at, socklen_t size) {
  int (*real)(int, const struct sockaddr *, socklen_t) = dlsym(RTLD_NEXT, "bind");
  if (at->sa_family != AF_INET && at->sa_family != AF_INET6) return real(fd, at, size);
  const struct sockaddr_in *v4 = (const void *)at;
  const uint32_t *v6 = ((const struct sockaddr_in6 *)at)->sin6_addr.s6_addr32;
  int on = 1, port = ntohs(v4->sin_port);
  char address[33];
  if (at->sa_family == AF_INET) {
    uint32_t host = ntohl(v4->sin_addr.s_addr);
    if (host >> 24 == 127 && host != INADDR_LOOPBACK) return errno = EADDRNOTAVAIL, -1;
    sprintf(address, "%08X", v4->sin_addr.s_addr);
  } else sprintf(address, "%08X%08X%08X%08X", v6[0], v6[1], v6[2], v6[3]);
  if (port != 0) {
    if (is_listening("/proc/net/tcp", address, port) || is_listening("/proc/net/tcp6", address, port))
      return errno = EADDRINUSE, -1;
    setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof on);
  }
  // For port 0 the option comes after the bind, or Linux could choose a port that is in use.
  if (real(fd, at, size) != 0) return -1;
  setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &on, sizeof on);
  return 0;
}

// F_FULLFSYNC flushes the whole drive.
static void flush_drive(void) {
  static pthread_mutex_t drive = PTHREAD_MUTEX_INITIALIZER;
  pthread_mutex_lock(&drive);
  usleep(5000);
  pthread_mutex_unlock(&drive);
}

int fsync(int fd) { return flush_drive(), syscall(SYS_fsync, fd); }
int fdatasync(int fd) { return flush_drive(), syscall(SYS_fdatasync, fd); }
