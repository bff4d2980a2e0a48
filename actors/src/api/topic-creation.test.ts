// Automatically created topics: the requested configs must be valid.
import { BrokerSettings, faultOfTopicConfig, NO_LAYERS } from '@actorlog/config'
import t from 'tap'
import type { BrokerView } from '../view/broker-view.ts'
import { createTopicsAsk } from './topic-creation.ts'

t.test('the offsets topic can be created with any segment size', async (t) => {
  for (const bytes of ['1000', '104857600']) {
    const fixed = new Map([['offsets.topic.segment.bytes', bytes]])
    const settings = new BrokerSettings({ ...NO_LAYERS, fixed })
    const view = { settings, rooms: {} } as unknown as BrokerView
    const asked = JSON.parse(JSON.stringify(createTopicsAsk(view, ['__consumer_offsets'])))
    const { configs } = asked.message.request.body.topics[0]
    const overrides = new Map<string, string>(
      configs.map(({ name, value }: { name: string; value: string }) => [name, value]),
    )
    t.equal(faultOfTopicConfig(overrides), undefined)
    t.ok([...overrides.values()].includes(bytes))
  }
})
