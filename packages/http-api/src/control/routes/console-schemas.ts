// The console's routes for the subjects of a schema registry.

import * as v from 'valibot'
import { type ClientContext, type Route, route } from '../route.ts'
import { consoleOf, pageNumber, topicName, withConsoleClient } from './console-route.ts'

export const consoleSchemaRoutes: readonly Route<ClientContext>[] = [
  route({
    method: 'GET',
    path: '/v1/console/subjects',
    summary: 'Console: a page of the subjects whose names contain `search`',
    query: v.object({ search: v.optional(v.string(), ''), page: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async () => {
        const { listSubjects } = await import('../../console/schemas.ts')
        return await listSubjects(consoleOf(request), request.query.search, request.query.page)
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/topic-subjects',
    summary: "Console: the subjects of a topic's keys and values",
    query: v.object({ topic: topicName }),
    handle: (request) =>
      withConsoleClient(request, async () => {
        const { subjectsOfTopic } = await import('../../console/schemas.ts')
        return await subjectsOfTopic(consoleOf(request), request.query.topic)
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/subject-messages',
    summary: "Console: the messages of a subject's latest schema, if that is Protobuf",
    query: v.object({ subject: v.string() }),
    handle: (request) =>
      withConsoleClient(request, async () => {
        const { messagesOfSubject } = await import('../../console/schemas.ts')
        return await messagesOfSubject(consoleOf(request), request.query.subject)
      }),
  }),
  route({
    method: 'GET',
    path: '/v1/console/subject',
    summary: 'Console: a version of a subject; 0 is the latest',
    query: v.object({ subject: v.string(), version: pageNumber }),
    handle: (request) =>
      withConsoleClient(request, async () => {
        const { describeSubject } = await import('../../console/schemas.ts')
        const { subject, version } = request.query
        return await describeSubject(consoleOf(request), subject, version || 'latest')
      }),
  }),
]
