// Metadata images arrive at any time; replicas apply them one after the other.
import { EMPTY_IMAGE, type MetadataImage } from '@actorlog/metadata'
import t from 'tap'
import type { LiveView } from '../view/live-view.ts'
import { ImageIntake } from './image-intake.ts'
import type { Replicas } from './replicas.ts'

const image = (endOffset: number): MetadataImage => ({ ...EMPTY_IMAGE, endOffset })

/** An intake whose replicas pause once for each image. */
function opened() {
  const told: string[] = []
  const view = {
    createdAt: new Map(),
    show: ({ endOffset }: MetadataImage) => told.push(`show ${endOffset}`),
  }
  const replicas = {
    *follow(before?: MetadataImage) {
      told.push(`follow from ${before?.endOffset}`)
      yield
      told.push('the rest')
    },
  }
  const intake = new ImageIntake({
    view: view as never as LiveView,
    replicas: replicas as never as Replicas,
    pause: () => told.push('pause'),
    applied: ({ endOffset }, before) => told.push(`taken ${endOffset} after ${before?.endOffset}`),
  })
  return { intake, news: () => told.splice(0) }
}

t.test('before replicas may be opened, images are only shown', async (t) => {
  const { intake, news } = opened()
  intake.offer(image(1))
  intake.offer(image(2))
  t.same(news(), ['show 1', 'show 2'])
  intake.begin()
  t.same(news(), ['show 2', 'follow from undefined', 'pause'])
  intake.resume()
  t.same(news(), ['the rest', 'taken 2 after undefined'])
})

t.test('images that arrive during a pause wait, and only the newest is applied', async (t) => {
  const { intake, news } = opened()
  intake.offer(image(1))
  intake.begin()
  intake.offer(image(2))
  intake.offer(image(3))
  news()
  intake.resume()
  t.same(news(), ['the rest', 'taken 1 after undefined', 'show 3', 'follow from 1', 'pause'])
  intake.resume()
  t.same(news(), ['the rest', 'taken 3 after 1'])
})

t.test('an image is reported only once all replicas follow it', async (t) => {
  const { intake } = opened()
  const followed = () => intake.followed?.endOffset
  intake.offer(image(1))
  t.equal(followed(), 1, 'there are no replicas')
  intake.begin()
  intake.resume()
  intake.offer(image(2))
  t.equal(followed(), 1)
  intake.resume()
  t.equal(followed(), 2)
  intake.end()
  intake.offer(image(3))
  t.equal(followed(), 3)
})

t.test('replicas that are closing follow no more images', async (t) => {
  const { intake, news } = opened()
  intake.offer(image(1))
  intake.begin()
  intake.end()
  news()
  intake.resume()
  intake.offer(image(2))
  t.same(news(), ['show 2'])
})
