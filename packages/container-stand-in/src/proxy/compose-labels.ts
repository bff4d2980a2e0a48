// Compose labels a container with its image's id, and makes the container again if the name leads to another id.
// The engine always stores the true id. So an `up` without the proxy leaves a kept container, and replaces ours.
import { REPLACED_LABEL } from '../decisions/image-layout.ts'
import type { Texts } from '../decisions/requests.ts'

export const PROJECT_LABEL = 'com.docker.compose.project'
export const SERVICE_LABEL = 'com.docker.compose.service'
export const FILES_LABEL = 'com.docker.compose.project.config_files'
export const ONE_OFF_LABEL = 'com.docker.compose.oneoff'
export const IMAGE_ID_LABEL = 'com.docker.compose.image'
/** What Compose has given for that label, if it has seen Kafka's own image. */
const ASKED_ID_LABEL = 'actorlog.replaced-image-id'

/** The labels that the engine stores for a container with our image. */
export function storedLabels(given: Texts, ownId: string | undefined): Texts {
  const asked = given[IMAGE_ID_LABEL]
  if (asked === undefined || ownId === undefined || asked === ownId) return given
  return { ...given, [IMAGE_ID_LABEL]: ownId, [ASKED_ID_LABEL]: asked }
}

/**
 * The labels that clients see of such a container. `currentId` is the image that it should have: undefined if
 * `--docker-keep` now names it. Compose makes a container of another build of actorlog again too.
 */
export function shownLabels(
  stored: Texts,
  currentId: string | undefined,
  kafkaId: string | undefined,
): Texts {
  const { [REPLACED_LABEL]: _, [ASKED_ID_LABEL]: asked, [IMAGE_ID_LABEL]: id, ...labels } = stored
  if (id === undefined) return labels
  return { ...labels, [IMAGE_ID_LABEL]: id === currentId ? (asked ?? kafkaId ?? id) : '' }
}
