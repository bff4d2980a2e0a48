// Finds the process at the other end of a connection on this machine. Linux tells that in /proc, and
// macOS through lsof.

import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'

/** The state of a socket that listens. */
const LISTEN = '0A'
const PROGRAM_MS = 5_000

/** The process of this group that has a TCP connection from this port; undefined if none has, or it is unknown. */
export function ownerOfPort(port: number, group: number): number | undefined {
  if (!hasProc()) return socketsOf(group).find((it) => it.port === port && !it.isListening)?.pid
  const suffix = `:${port.toString(16).toUpperCase().padStart(4, '0')}`
  const own = socketsWith(suffix).filter((fields) => fields[1]?.endsWith(suffix))
  return ownerOf(own, group)
}

/** The lowest port at which a process of this group listens. */
export function listeningPort(group: number): number | undefined {
  if (!hasProc())
    return socketsOf(group)
      .flatMap(({ port, isListening }) => (isListening ? port : []))
      .sort((a, b) => a - b)[0]
  const held = filesOfGroup(group)
  const ports = socketsWith(` ${LISTEN} `)
    .filter((fields) => fields[3] === LISTEN && held.has(`socket:[${fields[9]}]`))
    .map((fields) => Number.parseInt(fields[1]?.split(':')[1] ?? '', 16))
  return ports.sort((a, b) => a - b)[0]
}

/** Whether a process of this group has a TCP socket; false also if that is unknown. */
export function usesTcp(group: number): boolean {
  if (!hasProc()) return socketsOf(group).length > 0
  const held = filesOfGroup(group)
  return socketsWith(':').some((fields) => held.has(`socket:[${fields[9]}]`))
}

/** The names of the programs that run in this group. */
export function programsOf(group: number): string[] {
  if (hasProc())
    return membersOf(group).flatMap(
      (pid) => ifThere(() => readFileSync(`/proc/${pid}/comm`, 'utf8').trim()) ?? [],
    )
  return linesOf('ps', '-A', '-o', 'pgid=', '-o', 'comm=').flatMap((line) => {
    const [, id, program = ''] = /^\s*(\d+)\s+(.*)/.exec(line) ?? []
    return Number(id) === group ? program : []
  })
}

function membersOf(group: number): string[] {
  return (ifThere(() => readdirSync('/proc')) ?? []).filter(
    (pid) => /^\d+$/.test(pid) && groupOf(pid) === group,
  )
}

function filesOfGroup(group: number): ReadonlySet<string> {
  return new Set(membersOf(group).flatMap(filesOf))
}

function hasProc(): boolean {
  return ifThere(() => readFileSync('/proc/self/stat')) !== undefined
}

/** The TCP sockets of a group's processes, each with its own port. */
function socketsOf(group: number): { pid: number; port: number; isListening: boolean }[] {
  let pid = 0
  return linesOf('lsof', '-nPw', '-a', `-g${group}`, '-iTCP', '-Fpn').flatMap((line) => {
    if (line.startsWith('p')) pid = Number(line.slice(1))
    const [, port, arrow] = /^n.*?:(\d+)(->|$)/.exec(line) ?? []
    return port === undefined ? [] : { pid, port: Number(port), isListening: !arrow }
  })
}

/** Nothing on a system that lacks the program. */
function linesOf(program: string, ...words: string[]): string[] {
  const { stdout } = spawnSync(program, words, { encoding: 'utf8', timeout: PROGRAM_MS })
  return stdout ? stdout.split('\n') : []
}

/** The fields of each line in the tables of TCP sockets that has this text. */
function socketsWith(text: string): string[][] {
  return ['tcp', 'tcp6']
    .flatMap((name) => ifThere(() => readFileSync(`/proc/net/${name}`, 'utf8').split('\n')) ?? [])
    .filter((line) => line.includes(text))
    .map((line) => line.trim().split(/\s+/))
}

function filesOf(pid: string): string[] {
  const fds = ifThere(() => readdirSync(`/proc/${pid}/fd`)) ?? []
  return fds.map((fd) => ifThere(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? '')
}

function ownerOf(lines: readonly string[][], group: number): number | undefined {
  const sockets = lines.map((fields) => `socket:[${fields[9]}]`)
  if (sockets.length === 0) return undefined
  const has = (pid: string): boolean => filesOf(pid).some((file) => sockets.includes(file))
  // The group's first process is usually the only one.
  if (has(String(group))) return group
  const owner = readdirSync('/proc').find(
    (pid) => /^\d+$/.test(pid) && groupOf(pid) === group && has(pid),
  )
  return owner === undefined ? undefined : Number(owner)
}

/** The process group of a process; NaN if it has ended. */
export function groupOf(pid: string | number): number {
  if (!hasProc()) return Number(linesOf('ps', '-o', 'pgid=', '-p', String(pid))[0])
  const stat = ifThere(() => readFileSync(`/proc/${pid}/stat`, 'utf8')) ?? ''
  // The name in parentheses may hold anything; the state, the parent and the group follow it.
  return Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[2])
}

/** Processes and their descriptors come and go while they are read. */
function ifThere<Value>(read: () => Value): Value | undefined {
  try {
    return read()
  } catch {
    return undefined
  }
}
