// The certificates of a listener that come from files, which may be replaced while it runs.

import { statSync } from 'node:fs'
import type { TlsFiles, TlsServerOptions } from '@actorlog/io-interfaces'

/** Changes whenever a store is written, or a link to it is moved. */
export function versionOf({ keyStore, trustStore }: Omit<TlsFiles, 'version'>): string {
  const versions = [keyStore, trustStore].map((store) => {
    if (store === undefined) return ''
    try {
      const { ino, size, mtimeNs, ctimeNs } = statSync(store.path, { bigint: true })
      return [ino, size, mtimeNs, ctimeNs].join()
    } catch {
      // Whoever reads the store reports why it cannot.
      return 'unreadable'
    }
  })
  return versions.join(' ')
}

/** What the stores hold now. `stores` is the module that reads them, which is slow to load. */
export function certificatesOf(
  { keyStore, trustStore }: Omit<TlsFiles, 'version'>,
  stores: Pick<typeof import('./key-stores.ts'), 'readKeyStore' | 'readTrustAnchors'>,
): Pick<TlsServerOptions, 'cert' | 'key' | 'pfx' | 'passphrase' | 'ca'> {
  const trust = trustStore && { ca: stores.readTrustAnchors(trustStore.path, trustStore.password) }
  if (keyStore === undefined) return { ...trust }
  const store = stores.readKeyStore(keyStore.path, keyStore)
  if ('key' in store) return { ...trust, ...store, pfx: undefined }
  const pfx = Buffer.from(store.pfx).toString('base64')
  return { ...trust, ...store, pfx, cert: undefined, key: undefined }
}
