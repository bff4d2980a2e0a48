// Addresses of services that are no databases.
import t from 'tap'
import { type AddressParts, addressParts } from './address-forms.ts'

t.test('a target of gRPC has its host in the path', async (t) => {
  const parts = addressParts('dns:///localhost:50051') as AddressParts
  t.same([parts.settings.get('port'), parts.at('127.0.0.1', 7)], ['50051', 'dns:///127.0.0.1:7'])
})
