// Principals, as text of the form `Type:name`.

/** The principal of a client that has not authenticated. */
export const ANONYMOUS = 'User:ANONYMOUS'
