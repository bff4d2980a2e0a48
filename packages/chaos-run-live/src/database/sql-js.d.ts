// The part of sql.js that is used. This build of it has its WebAssembly in the script, so it can be bundled.

declare module 'sql.js/dist/sql-wasm-inline.js' {
  export interface Database {
    exec(
      sql: string,
      params: null,
      config: { useBigInt: boolean },
    ): { values: (bigint | number | string | Uint8Array | null)[][] }[]
    run(sql: string): void
    prepare(sql: string): { run(values: readonly (string | null)[]): void; free(): void }
    create_function(name: string, body: (argument: number) => unknown): void
    export(): Uint8Array
    close(): void
  }
  export default function initSqlJs(): Promise<{ Database: new (file?: Uint8Array) => Database }>
}
