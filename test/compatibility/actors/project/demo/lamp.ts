// A fake, in a file with the name of its module.
import { withPower } from '../lamp'

export const socket = withPower(2)
