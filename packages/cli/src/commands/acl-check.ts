// `actorlog acl check`: reads a cluster's ACLs and settings, and decides with the brokers' own code.

import {
  ALLOW,
  Authorizer,
  type Explanation,
  Operation,
  PREFIXED,
  ResourceType,
} from '@actorlog/access'
import { type Acl, ActorlogError, type Admin, type CallOptions } from '@actorlog/client'
import type { Warn } from '@actorlog/user-io'
import { usageError } from '../command-error.ts'
import { supportsKafka44 } from './supports-kafka-4.4.ts'

const LITERAL = 3
const DENY = 2

/** May this principal, from this address, do this? */
export type AccessQuestion = Pick<
  Required<Acl>,
  'principal' | 'host' | 'operation' | 'resourceType' | 'resourceName'
>

/** The answer, and the ACL that decides, if one does. */
export interface AccessAnswer extends AccessQuestion {
  readonly allowed: boolean
  readonly reason: Explanation['reason'] | 'no-authorizer'
  readonly acl: Required<Acl> | null
}

/** One answer for each question. What the cluster does not reveal is a warning. */
export async function checkAccess(
  admin: Admin,
  questions: readonly AccessQuestion[],
  { warn, ...options }: CallOptions & { readonly warn: Warn },
): Promise<AccessAnswer[]> {
  let acls: Required<Acl>[]
  try {
    acls = await admin.listAcls({}, options)
  } catch (error) {
    if (!(error instanceof ActorlogError && error.code === 'SECURITY_DISABLED')) throw error
    return questions.map((it) => ({ ...it, allowed: true, reason: 'no-authorizer', acl: null }))
  }
  const { brokers } = await admin.describeCluster(options)
  const settings = await admin.describeConfigs(
    { type: 'broker', name: `${brokers[0]?.id}` },
    options,
  )
  const setting = (name: string, assumed: string): string => {
    const value = settings.find((it) => it.name === name)?.value
    // Apache Kafka hides the values of its authorizer's settings.
    if (value === null) warn(`the broker hides ${name}; the answer assumes that ${assumed}`)
    return value ?? ''
  }
  const hasRanges = acls.some(({ host }) => host.includes('/'))
  const authorizer = new Authorizer({
    hasHostRanges: hasRanges && (await supportsKafka44(admin, options)),
    superUsers: setting('super.users', 'the principal is not in it'),
    allowsWithoutAcl: /^\s*true\s*$/i.test(
      setting('allow.everyone.if.no.acl.found', 'it is false'),
    ),
  })
  for (const [at, acl] of acls.entries()) {
    authorizer.add({
      ...acl,
      id: String(at),
      resourceType: codeOf(ResourceType, acl.resourceType) ?? 0,
      operation: codeOf(Operation, acl.operation) ?? 0,
      patternType: acl.pattern === 'prefixed' ? PREFIXED : LITERAL,
      permissionType: acl.permission === 'allow' ? ALLOW : DENY,
    })
  }
  return questions.map((question) => {
    const { isAllowed, reason, acl } = explain(authorizer, question)
    return { ...question, allowed: isAllowed, reason, acl: acls[Number(acl?.id)] ?? null }
  })
}

function explain(authorizer: Authorizer, question: AccessQuestion): Explanation {
  const operation = codeOf(Operation, question.operation)
  const type = codeOf(ResourceType, question.resourceType)
  if (operation === undefined || type === undefined || operation === Operation.all) {
    throw usageError(`'${question.operation}' is not an operation that a request needs`)
  }
  const own = authorizer.explain(question, operation, type, question.resourceName)
  if (own.isAllowed || operation !== Operation.create || type !== ResourceType.topic) return own
  // Brokers let whoever may create on the cluster create any topic.
  const wider = authorizer.explain(question, operation, ResourceType.cluster, 'kafka-cluster')
  return wider.isAllowed ? wider : own
}

/** Kafka's code for a word in any of its spellings: describe-configs, DESCRIBE_CONFIGS, DescribeConfigs. */
export function codeOf(codes: Readonly<Record<string, number>>, word: string): number | undefined {
  const plain = word.toLowerCase().replace(/[-_]/g, '')
  return Object.entries(codes).find(([name]) => name.toLowerCase() === plain)?.[1]
}

/** An answer as one sentence. */
export function answerText(answer: AccessAnswer): string {
  const { principal, operation, resourceType, resourceName, allowed, acl } = answer
  const resource = resourceType === 'cluster' ? 'the cluster' : `${resourceType} ${resourceName}`
  const reasons: Readonly<Record<AccessAnswer['reason'], string>> = {
    'no-authorizer': 'the cluster has no authorizer',
    'super-user': 'it is in super.users',
    'no-match': 'no ACL allows it',
    'no-acl': `no ACL is for this resource, and allow.everyone.if.no.acl.found is ${allowed}`,
    acl: `by the ACL ${acl === null ? '' : aclText(acl)}`,
  }
  const verdict = allowed ? 'allowed' : 'denied'
  return `${verdict}: ${principal}, ${operation} on ${resource}: ${reasons[answer.reason]}`
}

function aclText(acl: Required<Acl>): string {
  const { permission, principal, operation, pattern, resourceType, resourceName, host } = acl
  const from = host === '*' ? '' : ` from ${host}`
  return `${permission} ${principal} ${operation} on ${pattern} ${resourceType} ${resourceName}${from}`
}
