export type { AvroField, AvroSchema, AvroType } from './avro/parse.ts'
export {
  COMPATIBILITY_LEVELS,
  type CompatibilityLevel,
  checkCompatibility,
  incompatibilities,
} from './compatibility.ts'
export type { JsonSchema } from './json/parse.ts'
export { SCHEMA_LIMITS } from './limits.ts'
export {
  guessSchemaType,
  type ParsedSchema,
  parseProtobufFile,
  parseSchema,
  readableSchema,
  topLevelFields,
} from './parse.ts'
export { isMapEntry } from './protobuf/descriptor.ts'
export type { ProtobufSchema } from './protobuf/parse.ts'
export {
  type Incompatibility,
  InvalidSchemaError,
  type NamedSchema,
  SCHEMA_TYPES,
  type SchemaSource,
  type SchemaType,
} from './schema.ts'
export { plainAvro } from './values/avro-plain.ts'
export { type Frame, frameOf, type SchemaId } from './values/frame.ts'
export {
  type DecodedValue,
  decodeFramed,
  decodeFramedJson,
  encodeFramed,
  framedText,
  schemaIdOf,
  withOtherValue,
} from './values/framed.ts'
export { parseJsonValue } from './values/json-value.ts'
export { jsonInKeyOrder } from './values/key-order.ts'
export { messagesOf, type PlainProtobuf, plainProtobuf } from './values/protobuf-messages.ts'
export { sampleValue } from './values/sample.ts'
export {
  type EncodeHooks,
  FinalValueError,
  type InstanceTarget,
  InvalidValueError,
} from './values/walk.ts'
