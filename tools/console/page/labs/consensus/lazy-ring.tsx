import type { FunctionComponent } from 'preact';
import { lazy } from '../../parts/lazy.js';
import type { PictureProps } from '../lab-view.js';
import type { Course } from './course.js';

/** A lab loads only the cores of its own protocols. */
const newPicture = (
  loadCourse: () => Promise<{ readonly course: Course }>,
): FunctionComponent<PictureProps> =>
  lazy(async () => {
    const [{ course }, { Ring }] = await Promise.all([loadCourse(), import('./ring.js')]);
    return ({ events }) => <Ring course={course} events={events} />;
  });

export const PaxosPicture = newPicture(() => import('./paxos-course.js'));
export const RaftPicture = newPicture(() => import('./raft-course.js'));
export const CommitCourse = newPicture(() => import('./commit-course.js'));
