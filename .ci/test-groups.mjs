// Which test files share a process, and in which order the processes start. The same files always give the same groups.

/**
 * The files that take longest, longest first. A file belongs to the first pattern that fits its path; files that none
 * fits share a process with the rest of their package.
 */
const SLOW = [
  /^packages\/simulator\/dist\/application\/runner/,
  /^packages\/simulator\/dist\/(application|hosted|witness)\//,
  /^packages\/simulator\/dist\/mutants\/entity/,
  /^packages\/simulator\/dist\/mutants\//,
  /^test\/dist\/docs\//,
  /^runtime\/dist\/(threads|actors)\//,
  /^test\/dist\/scenarios\/[a-l]/,
  /^test\/dist\/scenarios\/[m-r]/,
  /^test\/dist\/scenarios\//,
  /^packages\/actorlog\/dist\/library\/cluster/,
  /^packages\/actorlog\/dist\/(library\/(streams|faults)\/|cli\/chaos-run)/,
  /^packages\/actorlog\/dist\/(cli|library)\/s/,
  /^packages\/actorlog\//,
  /^packages\/simulator\/|^test\/dist\/simulation\//,
  /^test\//,
  /^actors\//,
  /^packages\/storage\//,
]

/** Files whose rows tell a silent broker from a slow one by the clock. They run last, with no other file beside them. */
export const ALONE = /^packages\/actorlog\/dist\/cli\/outages\./

/** Groups compiled test files, given as paths from the root. */
export function groupsOf(files) {
  const groups = new Map(SLOW.map((pattern) => [pattern, []]))
  for (const file of files) {
    const key = SLOW.find((pattern) => pattern.test(file)) ?? file.split('/dist/')[0]
    groups.set(key, [...(groups.get(key) ?? []), file])
  }
  return [...groups.values()].filter((group) => group.length > 0)
}
