// Keys and certificates that are written into a setting.

/** A properties file joins continued lines, and OpenSSL needs the line ends back. */
export function inlinePem(text: string | undefined): string | undefined {
  return text?.replace(/-----(BEGIN|END) [A-Z0-9 ]{1,40}-----/g, '\n$&\n').replace(/\n\s+/g, '\n')
}
