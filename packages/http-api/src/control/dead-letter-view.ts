// What the console's page of a share group says about its dead letters.
import type { Admin, CallOptions } from '@actorlog/client'
import type { GroupView } from '@actorlog/console'

/** Undefined without a dead-letter topic. The page also shows a group whose settings its user may not read. */
export async function deadLettersOf(
  admin: Pick<Admin, 'describeConfigs'>,
  group: string,
  call: CallOptions,
): Promise<GroupView['deadLetters']> {
  try {
    const settings = await admin.describeConfigs({ type: 'group', name: group }, call)
    const value = (name: string) => settings.find((it) => it.name === name)?.value
    const topic = value('errors.deadletterqueue.topic.name')
    const copiesRecords = value('errors.deadletterqueue.copy.record.enable') === 'true'
    return topic ? { topic, copiesRecords } : undefined
  } catch (error) {
    return { unknown: error instanceof Error ? error.message : String(error) }
  }
}
