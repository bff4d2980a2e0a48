// What a thread needs only if its system closes with unfinished messages. See `system/on-demand.ts`.

export { markAccepted } from './passed-on.ts'
