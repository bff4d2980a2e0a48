// An export, and ways to make other definitions with its name and module.
import { actor } from 'actorlog/actors'

export const greeterOf = (word) =>
  actor('greeter', {
    module: import.meta.url,
    on: {
      say() {
        return `${word} on ${this.worker}`
      },
    },
  })

export const greeter = greeterOf('exported')

export const later = (word) => Promise.resolve().then(() => greeterOf(word))
