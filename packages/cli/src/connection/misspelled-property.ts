// Tells a misspelled client property from a name of an application, which may keep its own settings in the same file.

import { closestName } from '@actorlog/config'

/** One letter turns a shorter name into an ordinary one: `acks` into `rack`, `batch.size` into `patch.size`. */
const NAME_LENGTH_MIN = 13
/** The same holds for a shorter word: `ms` and `s`, `size` and `time`. */
const WORD_LENGTH_MIN = 5
/** No application names its own settings so, and a word such as `jaas` is short. */
const SECURITY_NAME = /^(sasl|ssl)\./
/** From this length on, two edits give no other word. */
const LONG_WORD_LENGTH = 8

/** Whether `name` can only be meant as `meant`: it differs by a slip within one long word. */
export function isMisspelling(name: string, meant: string): boolean {
  // If this name were ignored in any spelling, a password could travel in clear text.
  if (meant === 'security.protocol') return closestName(name, [meant], 2) !== undefined
  const [words, meantWords] = [name.split('.'), meant.split('.')]
  if (meant.length < NAME_LENGTH_MIN || words.length !== meantWords.length) return false
  const [at, ...others] = [...words.keys()].filter((it) => words[it] !== meantWords[it])
  if (at === undefined || others.length > 0) return false
  const [word = '', meantWord = ''] = [words[at], meantWords[at]]
  const lengthMin = SECURITY_NAME.test(name) ? WORD_LENGTH_MIN - 1 : WORD_LENGTH_MIN
  return meantWord.length >= lengthMin && isSlip(word, meantWord)
}

function isSlip(word: string, meant: string): boolean {
  const hasSameLetters = [...word].sort().join() === [...meant].sort().join()
  const editsMax = hasSameLetters || meant.length >= LONG_WORD_LENGTH ? 2 : 1
  return closestName(word, [meant], editsMax) !== undefined
}
