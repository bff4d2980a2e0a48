// The routes by which a browser registers its key, and gets the token with that key after a restart.

import * as v from 'valibot'
import { BROWSERS_MAX, type KnownBrowsers } from '../../console/known-browsers.ts'
import { HttpError } from '../http-error.ts'
import { type Route, route, type ServerContext } from '../route.ts'
import { consoleOf } from './console-route.ts'

const base64 = v.pipe(v.string(), v.maxLength(200), v.base64())

export const consoleSignInRoutes: readonly Route[] = [
  route({
    method: 'POST',
    path: '/v1/console/browsers',
    summary: "Console: registers a browser's public key, with which it signs in after a restart",
    body: v.strictObject({
      origin: v.string(),
      publicKey: base64,
      replaces: v.optional(base64),
    }),
    async handle(request) {
      const { origin, publicKey, replaces } = request.body
      const { url, port } = request.access
      const browsers = await browsersOf(request)
      // Another process can serve `localhost` on ::1, or a forwarded port, while this cluster runs.
      if (origin !== url)
        throw new HttpError(400, 'INVALID_ARGUMENT', `only a page at ${url} can register`)
      browsers.add(port, publicKey, replaces)
      return { done: true }
    },
  }),
  route({
    method: 'GET',
    path: '/v1/console/sign-in',
    summary: 'Console: the text that a registered browser signs',
    isPublic: true,
    handle: async (request) => ({ challenge: (await browsersOf(request)).challenge }),
  }),
  route({
    method: 'POST',
    path: '/v1/console/sign-in',
    summary: 'Console: the token, for a browser that has signed the challenge',
    isPublic: true,
    body: v.strictObject({
      proofs: v.pipe(
        v.array(v.strictObject({ publicKey: base64, signature: base64 })),
        v.maxLength(BROWSERS_MAX),
      ),
    }),
    async handle(request) {
      const { port, token } = request.access
      if ((await browsersOf(request)).accepts(port, request.body.proofs)) return { token }
      throw new HttpError(401, 'NOT_ALLOWED', 'not allowed', "open the console's link")
    },
  }),
]

function browsersOf(request: ServerContext): Promise<KnownBrowsers> {
  const browsers = consoleOf(request).knownBrowsers()
  if (browsers !== undefined) return browsers
  throw new HttpError(404, 'UNKNOWN_ROUTE', 'this console remembers no browsers')
}
