// The query by which a syncer asks the pool whose registry it has read.

import * as z from 'zod';
import type { MemberCalls } from '../member-calls.ts';

const questionShape = z.object({
  /** Of the registry in question. */
  sample: z.string(),
  /** For how long the asking site has had it. */
  ageMs: z.number(),
  /** The site that answers shall put its canary into its own registry. */
  wantsCanary: z.boolean(),
});

const answerShape = z.object({
  /** The sites whose last known samples overlap with it, which may include the one that answers. */
  alike: z.array(z.string()),
  /** This syncer has not had its registry for as long, or has refused it. */
  yields: z.boolean(),
  /** This syncer has the same sample, and no doubt about its registry. */
  vouches: z.boolean(),
  /** Whether its own reading has shown its canary yet. Missing if it writes none. */
  showsCanary: z.boolean().optional(),
});

export type Question = z.infer<typeof questionShape>;
export type Answer = z.infer<typeof answerShape>;
export type QuestionCalls = Pick<MemberCalls, 'query' | 'answer'>;

const queryName = 'syncer-whose-registry';
/** Syncers before 0.6.0 never answer, so the first list of a new site waits this long beside them. */
const timeoutMs = 1_500;

export function answerQuestions(
  calls: QuestionCalls,
  answer: (question: Question) => Promise<Answer>,
): void {
  calls.answer(queryName, async ({ payload }) => {
    const question = parse(questionShape, payload);
    return question && Buffer.from(JSON.stringify(await answer(question)));
  });
}

/** Returns the answers by node. Never rejects. */
export async function askQuestion(
  calls: QuestionCalls,
  nodes: readonly string[],
  question: Question,
): Promise<ReadonlyMap<string, Answer>> {
  const payload = Buffer.from(JSON.stringify(question));
  // The names of the nodes are part of a query, which holds 1,024 bytes.
  const batches = Map.groupBy(nodes, (_node, index) => Math.floor(index / 5)).values();
  const results = await Promise.allSettled(
    Array.from(batches, (filterNodes) =>
      calls.query(queryName, payload, { filterNodes, timeoutMs }),
    ),
  );
  const answers = new Map<string, Answer>();
  for (const result of results) {
    for (const response of result.status === 'fulfilled' ? result.value.responses : []) {
      const answer = parse(answerShape, response.payload);
      if (answer !== undefined) answers.set(response.from, answer);
    }
  }
  return answers;
}

function parse<T>(shape: z.ZodType<T>, payload: Uint8Array): T | undefined {
  try {
    return shape.parse(JSON.parse(Buffer.from(payload).toString()));
  } catch {
    return undefined;
  }
}
