// Shows a container to its shell.
import { posix } from 'node:path'
import type { Machine } from '../shell/process.ts'
import type { Container } from './container.ts'
import { imageProgram } from './image-programs.ts'

export function machineOf(container: Container): Machine {
  const { engine, files, service, hostname, address } = container
  return {
    hostname,
    address,
    read(path) {
      if (path === '/dev/null') return Buffer.alloc(0)
      return /^\/proc\/net\/tcp[6*]?$/.test(path)
        ? socketTable(service.checkedPorts)
        : files.read(path)
    },
    write(path, data, mode) {
      files.write(path, data, mode)
      // What a start script writes is meant for the service. The modules empty a script to turn it off.
      if (!service.isLaunched && Buffer.from(data).toString().trim() !== '') files.unread.add(path)
      engine.changes.announce()
    },
    stat(path, purpose) {
      // Asking for the host's path marks the file, and its mount, as read.
      if (purpose === 'test') files.hostPath(path)
      // A script may look for a program before it runs it. The programs of an image have no files here.
      const isInBin = posix.basename(posix.dirname(path)) === 'bin'
      const isProgram = isInBin && imageProgram(container, path) !== undefined
      return files.stat(path) ?? (isProgram ? { isFolder: false, mode: 0o755 } : undefined)
    },
    setStatus: (path, status) => files.setStatus(path, status),
    warn: (message) => container.warn(message),
    accepts(host, port) {
      const found = engine.resolve(container, host, port)
      if (found?.container.service.checkedPorts.includes(found.port)) return true
      // A wait strategy would check an exposed port until its time is over, and not say why.
      if (found?.container.bindings.some((it) => it.port === found.port))
        found.container.reportUnserved(found.port)
      return false
    },
    program: (name) => imageProgram(container, name),
    async sleep(ms, signal, endsAtChange) {
      await engine.changes.sleep(ms, signal, endsAtChange)
      await engine.changes.until(() => container.status !== 'paused' || undefined, signal)
    },
    spawn: (process, run) => container.processes.spawn(process, run),
  }
}

/** The first columns of Linux's table, in which port checks look for a listening socket. */
function socketTable(ports: readonly number[]): Buffer {
  const hex = (port: number): string => port.toString(16).toUpperCase().padStart(4, '0')
  return Buffer.from(
    ports.map((port, at) => `${at}: 00000000:${hex(port)} 00000000:0000 0A\n`).join(''),
  )
}
