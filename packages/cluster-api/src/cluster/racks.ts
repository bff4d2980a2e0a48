// The racks of `start --racks` and of the library's option.

const RACKS_MAX = 100
const NAME_LENGTH_MAX = 255

export const RACKS_FORM: string = `a list of 1 to ${RACKS_MAX} names, each of 1 to ${NAME_LENGTH_MAX} characters`

export function areRacks(racks: unknown): racks is readonly string[] {
  const isName = (name: unknown): boolean =>
    typeof name === 'string' && name.trim() !== '' && name.length <= NAME_LENGTH_MAX
  return (
    Array.isArray(racks) && racks.length > 0 && racks.length <= RACKS_MAX && racks.every(isName)
  )
}
