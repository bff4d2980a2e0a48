// The metadata of one broker, image by image. Each is shown to the rooms, then applied to the replicas in small
// portions. Images that arrive meanwhile wait, and only the newest of them is applied.
//
//   offer ─▶ shown ─▶ some replicas ─▶ others have their turn ─▶ some more ─▶ … ─▶ taken ─▶ the newest one since
import type { MetadataImage } from '@actorlog/metadata'
import type { LiveView } from '../view/live-view.ts'
import type { Replicas } from './replicas.ts'

/** What the intake works with, and whom it tells. */
export interface ImageIntakeOptions {
  readonly view: LiveView
  readonly replicas: Replicas
  /** Asks for a call of `resume` once other messages have been received. */
  readonly pause: () => void
  /** All replicas match `image`; `before` is undefined for the first image after the start. */
  readonly applied: (image: MetadataImage, before: MetadataImage | undefined) => void
}

/** Applies one image after another. */
export class ImageIntake {
  /** Replicas may be opened: until then images are only shown. */
  hasBegun = false
  readonly #options: ImageIntakeOptions
  /** The image that the replicas match, or are being brought in line with. */
  #image: MetadataImage | undefined
  #before: MetadataImage | undefined
  #next: MetadataImage | undefined
  #work: Iterator<void, void, void> | undefined
  #followed: MetadataImage | undefined

  constructor(options: ImageIntakeOptions) {
    this.#options = options
  }

  /** The newest image that was shown and leaves nothing to do for the replicas. */
  get followed(): MetadataImage | undefined {
    return this.#followed
  }

  /** Some replicas do not follow the image that is shown yet. */
  get isBusy(): boolean {
    return this.#work !== undefined
  }

  /** Every image is newer than all before it. */
  offer(image: MetadataImage): void {
    this.#next = image
    if (!this.hasBegun) {
      this.#options.view.show(image)
      this.#followed = image
    } else if (this.#work === undefined) this.#take()
  }

  /** The broker has caught up with the metadata: its replicas may be opened. */
  begin(): void {
    this.hasBegun = true
    // What it has only replayed is not new.
    this.#options.view.createdAt.clear()
    this.#take()
  }

  /** The replicas are being closed and change no more: images are only shown again. */
  end(): void {
    this.hasBegun = false
    this.#work = undefined
  }

  /** Does the next portion of work, then takes the next image if none is left. */
  resume(): void {
    if (this.#work === undefined) return
    if (this.#work.next().done !== true) return this.#options.pause()
    this.#work = undefined
    this.#followed = this.#image
    this.#options.applied(this.#image as MetadataImage, this.#before)
    if (this.#next !== undefined) this.#take()
  }

  #take(): void {
    const { view, replicas } = this.#options
    const image = this.#next
    if (image === undefined) return
    this.#next = undefined
    this.#before = this.#image
    this.#image = image
    view.show(image)
    this.#work = replicas.follow(this.#before)
    this.resume()
  }
}
