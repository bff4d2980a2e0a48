import { till } from './throwing.ts'
import { placeOfFailure } from './trace.mjs'

console.log(await placeOfFailure(till))
