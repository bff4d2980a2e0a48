// Loads each library at its first use: a program that reads Avro should not wait for the other two formats.

import { createRequire } from 'node:module'

interface Libraries {
  'ajv/dist/2020.js': typeof import('ajv/dist/2020.js')
  '@bufbuild/protobuf': typeof import('@bufbuild/protobuf')
  '@bufbuild/protobuf/wkt': typeof import('@bufbuild/protobuf/wkt')
}

export function library<Name extends keyof Libraries>(name: Name): Libraries[Name] {
  return createRequire(import.meta.url)(name)
}

/** A JSON file of a library, if it has one at that path. */
export function libraryJson(path: string): unknown {
  try {
    return createRequire(import.meta.url)(path)
  } catch (error) {
    if (Object(error).code === 'MODULE_NOT_FOUND') return undefined
    throw error
  }
}
