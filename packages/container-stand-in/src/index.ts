export { serveEngine } from './api/server.ts'
export { openBootstrapSwitch } from './containers/bootstrap-switch.ts'
export { Engine } from './containers/engine.ts'
export type {
  Broker,
  BrokerAdmin,
  BrokerRequest,
  Registry,
  ScriptCall,
} from './containers/services.ts'
export { EngineError } from './decisions/errors.ts'
export { declaredImages, findImage } from './decisions/images.ts'
export { engineVariables, OTHER_ENGINE_VARIABLES } from './decisions/library-variables.ts'
export type { RegistrySettings } from './decisions/registry-settings.ts'
export { isBetweenNodes } from './decisions/routine-settings.ts'
export { buildImage, type FileContents } from './image/build-image.ts'
export type { ImageVariant } from './image/dockerfile.ts'
export { ClientConfig } from './proxy/client-config.ts'
export { DockerProxy } from './proxy/docker-proxy.ts'
export { EngineClient } from './proxy/engine-client.ts'
export { findEngine } from './proxy/find-engine.ts'
export type { ContainerNotes } from './proxy/replaced-containers.ts'
export { storeProxyAddress } from './proxy/stored-addresses.ts'
