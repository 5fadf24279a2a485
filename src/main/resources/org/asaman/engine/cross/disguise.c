/* Each process of a cross-build preloads this. It calls the machine Arm, and starts programs for Arm in the emulator. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <elf.h>
#include <fcntl.h>
#include <limits.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>

#define EMULATOR "/usr/libexec/asaman/emulator.sh"
#define PYTHON "/usr/bin/python-of-target"

typedef char *const Words[];
typedef int Exec(const char *, Words, Words);
typedef int Spawn(pid_t *, const char *, const posix_spawn_file_actions_t *, const posix_spawnattr_t *, Words, Words);

static Exec *plain_execve, *plain_execvpe;
static Spawn *plain_spawn, *plain_spawnp;

/* After vfork, it is too late to look these up. */
__attribute__((constructor)) static void find_plain_functions(void) {
  plain_execve = dlsym(RTLD_NEXT, "execve");
  plain_execvpe = dlsym(RTLD_NEXT, "execvpe");
  plain_spawn = dlsym(RTLD_NEXT, "posix_spawn");
  plain_spawnp = dlsym(RTLD_NEXT, "posix_spawnp");
}

int uname(struct utsname *names) {
  int result = syscall(SYS_uname, names);
  if (result == 0) strcpy(names->machine, "aarch64");
  return result;
}

static int is_program(const char *path) {
  struct stat facts;
  return stat(path, &facts) == 0 && S_ISREG(facts.st_mode) && access(path, X_OK) == 0;
}

/* Whether a name means a program for Arm. Writes its path. */
static int is_for_arm(const char *name, int search, char path[PATH_MAX]) {
  const char *folders = search && !strchr(name, '/') ? getenv("PATH") : NULL;
  snprintf(path, PATH_MAX, "%s", name);
  while (folders) {
    int length = strcspn(folders, ":");
    snprintf(path, PATH_MAX, "%.*s%s%s", length, folders, length ? "/" : "", name);
    folders = folders[length] && !is_program(path) ? folders + length + 1 : NULL;
  }
  Elf64_Ehdr header;
  int file = is_program(path) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
  if (file < 0) return 0;
  int whole = read(file, &header, sizeof header) == sizeof header;
  close(file);
  return whole && memcmp(header.e_ident, ELFMAG, SELFMAG) == 0 && header.e_machine == EM_AARCH64;
}

/* With the option -S, Python would drop its disguise, and it needs no build tool. So the one for Arm takes its place. */
static int is_python_without_site(const char *name, Words words, char path[PATH_MAX]) {
  strcpy(path, PYTHON);
  if (strncmp(basename(name), "python", 6) != 0) return 0;
  for (words++; *words && words[0][0] == '-' && words[0][1 + strspn(*words + 1, "bBEIOPqsSu")] == 0; words++)
    if (strchr(*words, 'S')) return 1;
  return 0;
}

static int count(Words words) {
  int found = 0;
  while (words[found]) found++;
  return found;
}

/* Replaces `name` and `words` with the emulator's command, if the program needs that. It allocates nothing, because of vfork. */
#define EMULATE(search)                                                                            \
  char path[PATH_MAX], *emulated[count(words) + 4];                                                \
  if (words[0] && (is_for_arm(name, search, path) || is_python_without_site(name, words, path))) { \
    memcpy(emulated + 3, words, sizeof emulated - 3 * sizeof(char *));                             \
    emulated[0] = EMULATOR;                                                                        \
    emulated[1] = "-0";                                                                            \
    emulated[2] = words[0];                                                                        \
    emulated[3] = path;                                                                            \
    name = EMULATOR;                                                                               \
    words = emulated;                                                                              \
  }

int execve(const char *name, Words words, Words variables) {
  EMULATE(0)
  return plain_execve(name, words, variables);
}

int execvpe(const char *name, Words words, Words variables) {
  EMULATE(1)
  return plain_execvpe(name, words, variables);
}

int execv(const char *name, Words words) { return execve(name, words, environ); }

int execvp(const char *name, Words words) { return execvpe(name, words, environ); }

int posix_spawn(pid_t *child, const char *name, const posix_spawn_file_actions_t *actions, const posix_spawnattr_t *attributes, Words words, Words variables) {
  EMULATE(0)
  return plain_spawn(child, name, actions, attributes, words, variables);
}

int posix_spawnp(pid_t *child, const char *name, const posix_spawn_file_actions_t *actions, const posix_spawnattr_t *attributes, Words words, Words variables) {
  EMULATE(1)
  return plain_spawnp(child, name, actions, attributes, words, variables);
}
