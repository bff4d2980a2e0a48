// comlink ships this module without a declaration that Node's module resolution finds.
declare module 'comlink/dist/esm/node-adapter.mjs' {
  import type { MessagePort } from 'node:worker_threads'
  import type { Endpoint } from 'comlink'

  /**
   * Makes comlink listen with `port.on`. With a bare port it calls `addEventListener`, and Node loads
   * all of undici to build the first `MessageEvent`, in each thread.
   */
  export default function nodeEndpoint(port: MessagePort): Endpoint
}
