// Finding ids in records of any format.
import t from 'tap'
import { idFinder } from './record-fields.ts'

t.test('an id is found as a word, and as a string of Avro or Protobuf', async (t) => {
  const uuid = '123e4567-e89b-12d3-a456-426614174000'
  const find = (value: string) =>
    idFinder(new Set([uuid, 'ord-1']))({ key: null, value, headers: [] })
  t.same(find(`{"id":"${uuid}","of":"ord-1"}`), [uuid, 'ord-1'])
  t.same(find(`\0\0\0\0\x01H${uuid}\nord-1d`), [uuid, 'ord-1'], 'Avro')
  t.same(find(`\x12$${uuid}2\x05ord-18`), [uuid, 'ord-1'], 'Protobuf')
  t.same(find('\0\0\0\0\x01\ford-12'), [], 'a longer id in Avro')
  t.same(find('paid:\nord-12'), [], 'a longer id in text')
})
