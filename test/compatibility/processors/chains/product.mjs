// The public API of the checkout under test: this one, or the built one that $CHECKOUT names.
import { readFileSync } from 'node:fs'
import { pathToFileURL } from 'node:url'

const { CHECKOUT } = process.env
const root = CHECKOUT ? pathToFileURL(`${CHECKOUT}/`) : new URL('../../../../', import.meta.url)
const manifest = new URL('packages/actorlog/package.json', root)
const { exports } = JSON.parse(readFileSync(manifest, 'utf8'))
const load = (entry) => import(new URL(exports[entry].default ?? exports[entry], manifest).href)

export const { Cluster, codec, topic } = await load('.')
export const { System, processor } = await load('./actors')

export const textTopic = (name) =>
  topic(name, { key: codec.string, value: codec.nullable(codec.string) })
