// Generates the OpenAPI 3.1 document from the schemas of the routes.

import { version } from '@actorlog/user-io/version'
import { type JsonSchema, toJsonSchema } from '@valibot/to-json-schema'
import * as v from 'valibot'
import type { Route } from './route.ts'

const pathParameter = /:(\w+)(\{[^}]*\})?/g

const errorSchema = v.object({ error: v.string(), code: v.string(), hint: v.optional(v.string()) })

/** The document for a server at `url`. */
export function openApiDocument(routes: readonly Route<never>[], url: string): object {
  const paths: Record<string, Record<string, object>> = {}
  for (const route of routes.filter(({ isPublic }) => isPublic !== true)) {
    const path = route.path.replace(pathParameter, '{$1}')
    paths[path] = { ...paths[path], [route.method.toLowerCase()]: operationOf(route) }
  }
  return {
    openapi: '3.1.0',
    info: { title: 'actorlog', version },
    servers: [{ url }],
    security: [{ token: [] }],
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      schemas: { Error: schemaOf(errorSchema) },
    },
    paths,
  }
}

function operationOf(route: Route<never>): object {
  const { summary, body, response, mediaType = 'application/json' } = route
  const error = { 'application/json': { schema: { $ref: '#/components/schemas/Error' } } }
  const words = route.path.replace(pathParameter, 'by/$1').split(/\W+/).slice(2)
  return {
    operationId: [route.method.toLowerCase(), ...words].join('_'),
    summary,
    parameters: parametersOf(route),
    ...(body && { requestBody: { content: { 'application/json': { schema: schemaOf(body) } } } }),
    responses: {
      200: {
        description: 'Success',
        content: { [mediaType]: response ? { schema: schemaOf(response) } : {} },
      },
      default: { description: 'An error', content: error },
    },
  }
}

function parametersOf({ path, query }: Route<never>): object[] {
  const { properties = {}, required = [] } = query === undefined ? {} : schemaOf(query)
  return [
    ...[...path.matchAll(pathParameter)].map(([, name]) => {
      return { name, in: 'path', required: true, schema: { type: 'string' } }
    }),
    ...Object.entries(properties).map(([name, schema]) => {
      return { name, in: 'query', required: required.includes(name), schema }
    }),
  ]
}

function schemaOf(schema: v.GenericSchema): JsonSchema {
  // Checks and transformations that JSON Schema cannot express are left out.
  const options = { target: 'draft-2020-12', typeMode: 'input', errorMode: 'ignore' } as const
  const { $schema: _, ...rest } = toJsonSchema(schema, options)
  return rest
}
