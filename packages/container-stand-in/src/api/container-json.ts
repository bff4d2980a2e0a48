// A container in the forms of the Engine API.

import type { Container } from '../containers/container.ts'
import { findImage } from '../decisions/images.ts'
import type { Health } from '../decisions/life-cycle.ts'
import { imageId } from './system-routes.ts'

const NEVER = '0001-01-01T00:00:00Z'
const LOOPBACK = '127.0.0.1'

export function inspection(container: Container): object {
  const { spec, status, isUp } = container
  const health = container.processes.health ?? healthOfDeclared(container)
  const ports: Record<string, object[]> = {}
  for (const { port, hostPort } of isUp ? container.bindings : [])
    ports[`${port}/tcp`] = [
      ...(ports[`${port}/tcp`] ?? []),
      { HostIp: LOOPBACK, HostPort: String(hostPort) },
    ]
  return {
    Id: container.id,
    Name: `/${container.name}`,
    Created: container.createdAt,
    Image: imageId(spec.image.reference),
    Path: spec.words[0],
    Args: spec.words.slice(1),
    Platform: 'linux',
    Config: { ...spec.given.config, Hostname: container.hostname },
    HostConfig: { ...spec.given.hostConfig, NetworkMode: spec.networkMode },
    Mounts: spec.mounts.map(({ source, target }) => ({
      Type: 'bind',
      Source: source,
      Destination: target,
      RW: false,
    })),
    State: {
      Status: status,
      Running: isUp,
      Paused: status === 'paused',
      Restarting: false,
      OOMKilled: false,
      Dead: false,
      ExitCode: container.exitCode,
      Error: container.exitCode === 0 ? '' : container.lastFailure,
      StartedAt: container.startedAt ?? NEVER,
      FinishedAt: container.finishedAt ?? NEVER,
      Health: health && { Status: health.status, FailingStreak: health.failures, Log: [] },
    },
    NetworkSettings: {
      Ports: ports,
      IPAddress: container.address,
      Gateway: LOOPBACK,
      Networks: networksOf(container),
    },
  }
}

export function summary(container: Container): object {
  const { spec, status } = container
  const bindings = container.isUp ? container.bindings : []
  return {
    Id: container.id,
    Names: [`/${container.name}`],
    Image: spec.image.reference,
    ImageID: imageId(spec.image.reference),
    Command: spec.words.join(' '),
    Created: Math.floor(container.createdAt.getTime() / 1000),
    Labels: container.labels,
    State: status,
    Status: status,
    Ports: bindings.map(({ port, hostPort }) => ({
      IP: LOOPBACK,
      PrivatePort: port,
      PublicPort: hostPort,
      Type: 'tcp',
    })),
    HostConfig: { NetworkMode: spec.networkMode },
    NetworkSettings: { Networks: networksOf(container) },
  }
}

function networksOf({ networks, address }: Container): object {
  return Object.fromEntries(
    [...networks].map(([{ id, name }, aliases]) => [
      name,
      { NetworkID: id, Aliases: aliases, IPAddress: address, Gateway: LOOPBACK },
    ]),
  )
}

/** The user's own image may have a health check built in, for which a test would wait in vain. */
function healthOfDeclared({ spec, service }: Container): Health | undefined {
  const isDeclared = findImage(spec.image.reference, {}) === undefined
  return isDeclared
    ? { status: service.ports.size > 0 ? 'healthy' : 'starting', failures: 0 }
    : undefined
}
