// How many files and sockets this process may have open (`ulimit -n`).
import fs from 'node:fs'
import process from 'node:process'

/** The part of Node's diagnostic report that is read. */
interface Report {
  readonly userLimits?: { readonly open_files?: { readonly soft: number | string } }
}

/** The soft limit, which Node has raised to the hard one at its start; Infinity if there is none, or it is unknown. */
export function descriptorLimit(): number {
  const limit = Number(process.platform === 'linux' ? fromProc() : fromReport())
  return limit > 0 ? limit : Number.POSITIVE_INFINITY
}

/** Node has raised its soft limit to the hard one, which `ulimit -n` cannot raise without privileges. */
export function descriptorRemedy(limit: number = 4096): string {
  const how =
    process.platform === 'darwin'
      ? 'with launchctl limit maxfiles'
      : "in /etc/security/limits.conf, with a service's LimitNOFILE or a container's --ulimit nofile"
  return `start from a shell that has not lowered it, or raise it to ${limit} ${how}`
}

function fromProc(): number | string | undefined {
  try {
    return /^Max open files +(\d+)/m.exec(fs.readFileSync('/proc/self/limits', 'utf8'))?.[1]
  } catch {
    return fromReport()
  }
}

/** A report waits for every worker thread and looks up the name of every socket, so it is made once. */
let report: Report | undefined

function fromReport(): number | string | undefined {
  if (process.platform === 'win32') return undefined
  if (report === undefined) {
    const before: unknown = Reflect.get(process.report, 'excludeNetwork')
    Reflect.set(process.report, 'excludeNetwork', true)
    const { userLimits = {} }: Report = process.report.getReport()
    Reflect.set(process.report, 'excludeNetwork', before === true)
    report = { userLimits }
  }
  return report.userLimits?.open_files?.soft
}
