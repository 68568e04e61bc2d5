using Dike.Node.Replicated;
using Dike.Node.Shards;
using Dike.Storage;

namespace Dike.Node.Tests.Shards;

/// <summary>The replies of commands that compute them within the turn: no delegate is left to run.</summary>
internal sealed class NoReplies : IReplyRunner
{
    public void Run(GroupId group, ReplyWork work) => Assert.Fail("no delegate was expected");
}
