// Values as bytes, what a stored state may hold, and its versions.

export { checkEqual, checkUnshared, ownState } from './constants.ts'
export { deserializeValue } from './deserialize-value.ts'
export { canonicalHash } from './fingerprint.ts'
export { checkState, currentShape, type GuardedShape } from './initial-state.ts'
export { Outline } from './outline.ts'
export { serializeChecking, serializeState, serializeValue } from './serialize-value.ts'
export {
  checkStorable,
  encodeStorable,
  isPlainObject,
  type ObjectCheck,
  partsOf,
} from './storable.ts'
export { HEADER } from './value-format.ts'
export {
  decodeValue,
  encodeState,
  encodeValue,
  type Fingerprint,
  fingerprintOf,
  fingerprintOfCall,
  isJsonEncoded,
  NO_LEGACY,
} from './values.ts'
export {
  type CurrentShape,
  checkUpgradable,
  checkVersion,
  type Shape,
  shapeHeaders,
  shapeIn,
  storedShape,
  upgraded,
  type Versioning,
  type VersionOptions,
  versioningOf,
} from './versions.ts'
