// Plans, histories and findings are JSON: they are written by hand, drawn from a seed, stored, shrunk and compared.

/** Any JSON value. */
export type Json =
  null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json }

/** A JSON object. */
export type JsonFields = Readonly<Record<string, Json>>
