// Tells by its name whether a value is secret. It imports nothing, since every command loads it.

/** How the name of a secret setting ends. */
export const SECRET_ENDING: RegExp =
  /password|passwd|pwd|(?:[_.-]|db|pg)(?:pass|pw)|secret(?:(?:[_.-]access)?[_.-]?key(?:_base)?)?|token|(?<!ssl[._]client)_auth|api[_.-]?key|user[._]info|keystore[._]key|[._]key[._]pem/

/** JAAS has settings of its own within its value. */
const SETTING = new RegExp(
  String.raw`^(?!--no-)[\w.-]*(?:${SECRET_ENDING.source}|jaas[._]config)$`,
  'i',
)

/** For a flag, variable or property, such as `--db-pass` and `-Dspring.datasource.password`. */
export function isSecretSetting(name: string): boolean {
  return SETTING.test(name)
}

/** For a property of Kafka. There a key is a private key, whereas an application may mean that of a record. */
export function isSecretProperty(name: string): boolean {
  return isSecretSetting(name) || /[._]key$/i.test(name)
}

/** For a variable or a header, where hiding too much breaks no command. */
export function mayBeSecret(name: string): boolean {
  // The shell keeps folders in these two.
  if (name === 'PWD' || name === 'OLDPWD') return false
  return (
    isSecretSetting(name) ||
    /pass|(^|_)pw($|_)|_pwd|secret|token|auth|cookie|api[_-]?key/i.test(name)
  )
}
