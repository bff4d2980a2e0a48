// Files that the native SQLite has left in the middle of a transaction. test/compatibility/databases reads live ones.

import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inflateSync } from 'node:zlib'
import initSqlJs from 'sql.js/dist/sql-wasm-inline.js'
import t from 'tap'
import { committedImage } from './sqlite-image.ts'

/** The ids 1 to 5 are committed. An open transaction has negated them, and has written further pages to the disk. */
const FILES = {
  wal: [
    `eNoLDvTJLElVSMsvyk0sUTBmYGJgYmJwUFBgYAAyIRgGGIGYBY1PCDAx6CUz8oIUM95kAKJRQC+gysgmzs/PaF2SmJSTWlLC5Bzk6hjiqhDi6O
TjqlCikZmio1CQmKLJy/iSgYXxDjPjY8afjO8Z74wG3PABrCzMjPwsSSyMzJz8SUA+G1CIGSjEDOKwMgFZTEkA3gcZoQ==`,
    `eNrt1F9IU3EUwPH7292dznk33ZzO+Sczsh4yZ1ZWKAXaQ39A0iALIxiBCoKGOTMDUcscIVZUMDLs30NIlkFhloRIYvRgFEUYo0ihMqgkxBz+a9
dQzmMvHQ5xvtyHH+d34T6cDzezztAgpY44JEknBRPOjMyUnobi4zO6jalpOWfPSH8udIvzk/6wLKW4tFsNDhXhl8WoCIgfwi/GJO4/SdHLwqJ3
64VstLj1iixURZGDI9mtXeqCJ512krV3F12cK6z0OuaO2lUxKhmkbFm8WXKR/dcfbrQb9KJpjZFXQAyECO583r3gYkZbvUGSFlxML7iYXXIxp5
300EXo11WFj9NtMdr/Qkglkvb8yxrtIUyIqCLo4lTv+8OfN1jX4bkIZRc0M0AXK3e4fHW63ho8F0Z2QbMQ6KLf13a/3eox4bkIYxc0C4UuNuck
P9t67NpzPBcmdkEzI3TxK/+KsdPzScVzEc4uaBYGXVyYqE2abr6Rh+dCZRc0M0EXXfV7TgQm867juTCzC5qFQxcXS+aH17d0ROK5sLALmqnQRX
ezt6jfY1mB5yKCXdDMDF00pVX1Pejr2YLnIpJd0MwCXbw4bTAOdH0ZwHNhZRc0i4AuCgpMq4/sujSI58LGLmgWCV18qK58vTNrkxXPRRS7oJkV
unh69byvNNBZiufCzi5oZoMulAOzucrDvbV4LqLZBc2ioIvb6u4pz7aaDjwXMeyCZnbo4pDju3etdSQbz4WDXdAsGrpwmT9WpCg5dXguYtkFzW
Kgi/R7GWVtrfsa8Fw42QXNHNDF5fbC4cmXE/V4LuLYBc1ioYvx5HdlY54JG56LeHZBMyd0UV50p+LmULkTz0UCu6BZHHSR/2jS67l7qwrPRSK7
oFk8dPHK9XaqYLy1Gs/FMnZBswToQm0x5z4pCvzEc5HELmiWCF0Mbk/2fRs6uB/PxXJ2QbDf1O0f8g==`,
  ],
  journal: [
    `eNrt1LtKxEAUBuBzclmNGuMtrnfHQlBYbCxtXCXdNuq+QHRXXFCUJW+w4DtaWFlZWVnF2ySFgo1YuAT//+ecQwYGAvkyc3LU6mVdc37dv0ozsy
uOqMq+MSLi2nbkK2rb+7b+Ka7snGlYbNY7scUMK5taq0eR7mXp6WU3y5zD46TZTky7edBKTLbV6zTMTdrZLmx8fRDN9Vmf9NE+Mv8rnu9q6Hue
nXbY6XqOnbbdIAw1l5okovef/smv3zCIa57eNgJ+64rJq3V+L/3z0v+l9H8t/d+Kky/l3SwXUtRfZhCP8BepYIbnP0p/aP+A/tD+Y/SH9h+nP7
T/BP2h/UP6Q/tP0h/aP6I/tP8U/aH9p+kP7T9Df2j/WfpD+8/RH9o/pj+0/zz9of3r9If2X6A/tP8i/aH9l+gP7b9Mf2j/FfpD+6/SH9p/jf7Q
/uv0h/Y39If236B/BfMBFepjCw==`,
    `eNq7eZX1p8LC5OsMDAxMR0Kt7oJoMALjUTACABMvkGBlfMzA+JvxK+N7xpdA5igYXoCFlZmRl5WFBUgCCSDJzMIEJIGYmZMXmu8ZgwN9MktSFd
Lyi3ITSxSMgSUAIyODg4ICUI4ZrUBgBJmJxicEmBn0khlBaY2R8SYDEI0CegFVRjZxfn5G65LEpJzUkhIm5yBXxxBXhRBHJx9XhRKNzBQdhYLE
FE1oOhgFIxSYTZp7fbT+H1kAACBsJco=`,
  ],
}
const { Database } = await initSqlJs()
const ids = (image: Buffer) =>
  String(new Database(image).exec('select id from t', null, { useBigInt: false })[0]?.values)

for (const [end, [file = '', log = '']] of Object.entries(FILES))
  t.test(`a file with a ${end} has just what is committed`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'actorlog-'))
    t.teardown(() => rmSync(folder, { recursive: true }))
    const path = join(folder, 'a.db')
    writeFileSync(path, inflateSync(Buffer.from(file, 'base64')))
    const alone = committedImage(path)
    writeFileSync(`${path}-${end}`, inflateSync(Buffer.from(log, 'base64')))
    t.notOk(committedImage(path).equals(alone))
    t.equal(ids(committedImage(path)), '1,2,3,4,5')
    t.strictSame(readdirSync(folder), ['a.db', `a.db-${end}`])
    writeFileSync(`${path}.txt`, 'some text')
    t.throws(() => committedImage(`${path}.txt`), /is not a file of SQLite/)
  })
