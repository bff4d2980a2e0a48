// What a search field of the console finds.

/** Whether the name contains the search, in upper or lower case. */
export function isFound(name: string, search: string): boolean {
  return name.toLowerCase().includes(search.toLowerCase())
}
