// Inputs of the controller's decisions beside the image: cluster-wide settings and a random generator.
import { type BrokerLayers, BrokerSettings } from '@actorlog/config'
import { ConfigResource, configOf, type MetadataImage } from '../image.ts'

/** The controller's random generator. */
export interface Draw {
  /** An integer in [0, bound); `bound` is at least 1. */
  below(bound: number): number
  /** `length` random bytes. */
  bytes(length: number): Uint8Array
}

/** What the brokers' disks do to the names of folders. */
export interface DiskNames {
  readonly ignoresCase: boolean
  readonly reservesDevices: boolean
}

/** Everything that a decision reads, and never changes. */
export interface View {
  readonly image: MetadataImage
  readonly clusterId: string
  /** Of this controller. */
  readonly nodeId: number
  readonly settings: BrokerSettings
  readonly draw: Draw
  /** Left out: they keep every name. */
  readonly diskNames?: DiskNames | undefined
}

/** The config layers for topics and groups: the cluster's dynamic defaults over the controller's file. */
export function clusterLayers(view: View): BrokerLayers {
  const dynamicDefault = configOf(view.image, ConfigResource.broker, '')
  return { ...view.settings.layers, dynamicDefault }
}

/** The current cluster-wide settings. */
export function clusterSettings(view: View): BrokerSettings {
  return new BrokerSettings(clusterLayers(view))
}
