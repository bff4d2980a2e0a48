// The part of sql.js that the model uses.

declare module 'sql.js/dist/sql-wasm-inline.js' {
  export interface Database {
    exec(
      sql: string,
      params: readonly (string | number)[] | null,
      config: { useBigInt: boolean },
    ): { values: (bigint | number | string | Uint8Array | null)[][] }[]
    getRowsModified(): number
    run(sql: string): void
    close(): void
  }
  export default function initSqlJs(): Promise<{ Database: new () => Database }>
}
