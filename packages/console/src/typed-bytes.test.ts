// Typed numbers and UUIDs as bytes.
import t from 'tap'
import { typedBytes } from './typed-bytes.ts'

t.test('a value gets its bytes, and what does not fit gets none', async (t) => {
  for (const [format, text, hex] of [
    ['int32', '-2,147,483,648', '80000000'],
    ['int32', '2147483648', undefined],
    ['int32', '1.5', undefined],
    ['int64', '9223372036854775807', '7fffffffffffffff'],
    ['int64', '9223372036854775808', undefined],
    ['int64', '', undefined],
    ['float32', '-0.0', '80000000'],
    ['float32', '1.0E39', undefined],
    ['float32', '-Infinity', 'ff800000'],
    ['float64', '1.0E7', '416312d000000000'],
    ['float64', 'NaN', '7ff8000000000000'],
    ['float64', '0x10', undefined],
    ['float64', '', undefined],
    ['uuid', '00112233-4455-6677-8899-AABBCCDDEEFF', '00112233445566778899aabbccddeeff'],
    ['uuid', '00112233', undefined],
  ] as const) {
    const bytes = typedBytes(format, text)
    t.equal(bytes && Buffer.from(bytes).toString('hex'), hex, `${text} as ${format}`)
  }
})
